/** 03:07, or 03:07:09 with seconds; local time of the operator. */
export function clockText(time: Date, seconds = false): string {
  const parts = [time.getHours(), time.getMinutes(), ...(seconds ? [time.getSeconds()] : [])]
  return parts.map((part) => String(part).padStart(2, '0')).join(':')
}
