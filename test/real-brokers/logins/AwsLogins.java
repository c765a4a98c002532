import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import software.amazon.msk.auth.iam.IAMClientCallbackHandler;
import software.amazon.msk.auth.iam.IAMLoginModule;
import software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler;
import software.amazon.msk.auth.iam.internals.AWS4SignedPayloadGenerator;
import software.amazon.msk.auth.iam.internals.IAMSaslClient;

/**
 * Prints what AWS's library would send to a broker; it connects to nothing. Arguments: HOST, then profile names ("-": none).
 * For each profile: one line with the message of AWS_MSK_IAM, and one with the token of OAUTHBEARER.
 */
public final class AwsLogins {
    public static void main(String[] args) throws Exception {
        for (String profile : List.of(args).subList(1, args.length)) {
            Map<String, String> options = profile.equals("-") ? Map.of() : Map.of("awsProfileName", profile);
            IAMClientCallbackHandler iam = new IAMClientCallbackHandler();
            iam.configure(Map.of(), "AWS_MSK_IAM", entry(IAMLoginModule.class, options));
            System.out.println(withinOneSecond(() -> {
                IAMSaslClient client = new IAMSaslClient("AWS_MSK_IAM", iam, args[0], new AWS4SignedPayloadGenerator());
                return new String(client.evaluateChallenge(new byte[0]), StandardCharsets.UTF_8);
            }));

            IAMOAuthBearerLoginCallbackHandler bearer = new IAMOAuthBearerLoginCallbackHandler();
            bearer.configure(Map.of(), "OAUTHBEARER", entry(OAuthBearerLoginModule.class, options));
            System.out.println(withinOneSecond(() -> {
                OAuthBearerTokenCallback callback = new OAuthBearerTokenCallback();
                bearer.handle(new Callback[] {callback});
                return callback.token().value();
            }));
        }
        System.exit(0);
    }

    /** The library reads the clock twice, and signs a lifetime of 899 seconds if a second ends in between. */
    private static String withinOneSecond(Callable<String> sign) throws Exception {
        while (true) {
            long second = Instant.now().getEpochSecond();
            String signed = sign.call();
            if (Instant.now().getEpochSecond() == second) return signed;
        }
    }

    private static List<AppConfigurationEntry> entry(Class<?> module, Map<String, String> options) {
        return List.of(new AppConfigurationEntry(module.getName(), AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, options));
    }
}
