using System.CommandLine;
using System.Net;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.Flags;

/// <summary>How a gRPC proxy serves its clients. Each flag stands for one of the store's, which checks it.</summary>
internal sealed class ProxyServingFlags
{
    private readonly Option<bool> _autoTls =
        Define.Flag<bool>("--auto-tls", "Serve TLS with a certificate of its own.");

    private readonly (Option<string?> Own, string Stores)[] _passed =
    [
        Pass("--cert-file", "The certificate shown to clients."),
        Pass("--key-file", "Its key."),
        Pass("--trusted-ca-file", "Clients need a certificate that these authorities signed."),
        Pass("--client-crl-file", "Certificates of clients that are revoked."),
        Pass("--listen-cipher-suites", "For TLS 1.2, separated by commas.", "--cipher-suites"),
        Pass("--tls-min-version", "TLS1.2 or TLS1.3."),
        Pass("--tls-max-version", "TLS1.2 or TLS1.3."),
        Pass("--self-signed-cert-validity", "Years that the certificate of --auto-tls lasts."),
        Pass("--data-dir", "Where that is kept; default.proxy when it is left out."),
        Pass("--metrics-addr", "A URL that serves only health and metrics.", "--listen-metrics-urls"),
        Pass("--max-send-bytes", "The largest request; 2 MiB when it is left out.", "--max-request-bytes"),
        Pass("--max-concurrent-streams", "How many calls one connection may have open."),
        Pass("--grpc-keepalive-interval", "How often idle clients are pinged."),
        Pass("--grpc-keepalive-timeout", "How long such a ping may stay unanswered."),
        Pass("--grpc-keepalive-min-time", "No effect: pings of clients are always answered."),
    ];

    public void AddTo(Command command)
    {
        command.Add(_autoTls);
        Array.ForEach(_passed, flag => command.Add(flag.Own));
    }

    /// <exception cref="IOException">A value is wrong.</exception>
    public StoreServerOptions Read(ParseResult flags, IPEndPoint listen, ILogger logger)
    {
        bool isSecure = flags.GetValue(_autoTls) || ((string[])["--cert-file", "--key-file", "--trusted-ca-file"])
            .Any(name => flags.GetValue<string?>(name) is { Length: > 0 });
        string url = $"{(isSecure ? "https" : "http")}://{listen}";
        string[] arguments =
        [
            $"--listen-client-urls={url}", $"--advertise-client-urls={url}", $"--auto-tls={flags.GetValue(_autoTls)}",
            "--data-dir=default.proxy", $"--max-request-bytes={2 << 20}",
            .. _passed.Where(flag => flags.GetValue(flag.Own) is not null)
                .Select(flag => $"{flag.Stores}={flags.GetValue(flag.Own)}"),
        ];
        OptionsReading reading = OptionsReader.Read(arguments, new Dictionary<string, string>(), static _ => "");
        if (reading is OptionsReading.Serve serve)
        {
            logger.LogWarnings(serve.Warnings);
            return serve.Options;
        }

        throw new IOException(_passed.Aggregate(
            string.Join('\n', ((OptionsReading.Refuse)reading).Faults),
            static (text, flag) => text.Replace(flag.Stores[1..], flag.Own.Name[1..], StringComparison.Ordinal)));
    }

    private static (Option<string?> Own, string Stores) Pass(string name, string description, string? stores = null) =>
        (Define.Flag<string?>(name, description), stores ?? name);
}
