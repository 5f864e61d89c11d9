using System.Text;
using Keelson.EtcdServer.Flags;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>etcd's configuration file: options, or the reasons for which it is refused.</summary>
internal sealed class ConfigurationTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        """
        name: one
        data-dir: /a
        listen-client-urls: http://127.0.0.1:2379,https://[::1]:1
        advertise-client-urls: http://127.0.0.1:2379
        quota-backend-bytes: 0144
        watch-progress-notify-interval: 5000000000
        log-outputs: [stderr]
        client-transport-security: {cert-file: a, key-file: b, client-cert-auth: true, trusted-ca-file: c}
        """,
        """
        initial-cluster: default=http://localhost:2380
        auth-token: "jwt,sign-method=HS256,priv-key=a"
        auto-compaction-mode: revision
        auto-compaction-retention: "1000"
        feature-gates: InitialCorruptCheck=true
        max-txn-ops: 0x80
        """,
    ];

    private static readonly Dictionary<string, string> NoEnvironment = [];

    public override string Name => "configuration";

    public override int SmokeInputs => 2500;

    // Options, their defaults and all flags are made anew.
    public override long AllocatedBytesMax(FuzzInput input) => 8 * base.AllocatedBytesMax(input);

    public override Func<bool> Prepare(FuzzInput input)
    {
        string text = Encoding.UTF8.GetString(input.Parts[0]);
        return () => OptionsReader.Read(["--config-file", "x"], NoEnvironment, _ => text) switch
        {
            OptionsReading.Serve => true,
            OptionsReading.Refuse refuse => refuse.Faults.All(static fault => fault.Length > 0)
                ? false
                : throw new FuzzViolationException("refused without a reason"),
            _ => throw new FuzzViolationException("neither options nor a refusal"),
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(static text => new FuzzInput(Encoding.UTF8.GetBytes(text)))];
}
