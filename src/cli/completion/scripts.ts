/**
 * The completion script of each shell. The scripts contain no commands or options: they ask the program each time (see
 * offerWords). The line `<file>` in its answer makes the shell complete a path itself.
 */

/**
 * For bash 3.2 (macOS) and newer, without the bash-completion package. Bash splits words at `:` and `=`, and completes
 * only the last part.
 */
const bash = `_kafka_recovery() {
  local line kind typed="\${COMP_LINE:0:COMP_POINT}"
  typed="\${typed##*[[:blank:]]}"
  COMPREPLY=()
  while IFS= read -r line; do
    case "$line" in
      '<file>' | '<dir>')
        kind=-f
        if [ "$line" = '<dir>' ]; then kind=-d; fi
        while IFS= read -r line; do COMPREPLY+=("$line"); done < <(compgen "$kind" -- "$2")
        compopt -o filenames 2>/dev/null
        return 0
        ;;
    esac
    line="\${line%% *}"
    COMPREPLY+=("\${line#"\${typed%"$2"}"}")
    case "$line" in *-) compopt -o nospace 2>/dev/null ;; esac
  done < <("\${1/#~\\//$HOME/}" --complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null </dev/null)
}
complete -F _kafka_recovery kafka-recovery kafka-unclean-recovery`

/** The script can be sourced, or stored in $fpath, where its file must be named _kafka-recovery. */
const zsh = `#compdef kafka-recovery kafka-unclean-recovery
_kafka-recovery() {
  local line
  local -a offers begun
  for line in \${(f)"$("\${words[1]/#\\~\\//$HOME/}" --complete "\${(@)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null </dev/null)"}; do
    case "$line" in
      '<file>') compset -P '--*='; _files; return ;;
      '<dir>') compset -P '--*='; _files -/; return ;;
      *-) begun+=("$line") ;;
      *) offers+=("\${line/ /:}") ;;
    esac
  done
  (( $#begun )) && compadd -S '' -a begun
  (( $#offers )) && _describe kafka-recovery offers
}
if [ "$funcstack[1]" = _kafka-recovery ]; then
  _kafka-recovery "$@"
else
  (( $+functions[compdef] )) || { autoload -U compinit && compinit -u }
  compdef _kafka-recovery kafka-recovery kafka-unclean-recovery
fi`

const fish = `function __kafka_recovery
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
    for line in ($program --complete $words[2..] "$current" 2>/dev/null </dev/null)
        switch $line
            case '<file>'
                __fish_complete_path "$current"
            case '<dir>'
                __fish_complete_directories "$current" ''
            case '*'
                string replace ' ' \\t -- $line
        end
    end
end
complete -c kafka-recovery -c kafka-unclean-recovery -f -a '(__kafka_recovery)'`

export const COMPLETION_SCRIPTS = { bash, zsh, fish } as const
