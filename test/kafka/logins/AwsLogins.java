import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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
            IAMSaslClient client = new IAMSaslClient("AWS_MSK_IAM", iam, args[0], new AWS4SignedPayloadGenerator());
            System.out.println(new String(client.evaluateChallenge(new byte[0]), StandardCharsets.UTF_8));

            IAMOAuthBearerLoginCallbackHandler bearer = new IAMOAuthBearerLoginCallbackHandler();
            bearer.configure(Map.of(), "OAUTHBEARER", entry(OAuthBearerLoginModule.class, options));
            OAuthBearerTokenCallback callback = new OAuthBearerTokenCallback();
            bearer.handle(new Callback[] {callback});
            System.out.println(callback.token().value());
        }
        System.exit(0);
    }

    private static List<AppConfigurationEntry> entry(Class<?> module, Map<String, String> options) {
        return List.of(new AppConfigurationEntry(module.getName(), AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, options));
    }
}
