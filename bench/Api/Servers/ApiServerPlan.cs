using System.Net;
using Keelson.Bench.Load.Servers;

namespace Keelson.Bench.Api.Servers;

/// <summary>An API server with a user that authenticates by token.</summary>
/// <param name="store">The etcd that backs it; null for <c>keelson up</c>, which has its own store.</param>
internal sealed class ApiServerPlan(IPEndPoint? store) : IServerPlan
{
    public const string Token = "a-token-for-measuring";

    public const string User = "bench";

    /// <summary>Another user, whose token is the name.</summary>
    public const string Neighbour = "neighbour";

    /// <summary>Likewise; in the group system:masters.</summary>
    public const string Administrator = "administrator";

    public IPEndPoint Client { get; } = MemberPlan.FreePorts(1)[0];

    public string ReadyLine => "ready";

    public string Command => store is null ? "up" : "apiserver";

    /// <summary>The CA of the server's certificate.</summary>
    public static string AuthorityOf(string folder) => Path.Combine(DataOf(folder), "pki", "serving-ca.crt");

    public static string TokensOf(string folder) => Path.Combine(folder, "tokens.csv");

    /// <summary>Must be there before the server starts.</summary>
    public static void WriteTokens(string folder) => File.WriteAllLines(
        TokensOf(folder),
        [$"{Token},{User},1", $"{Neighbour},{Neighbour},2", $"{Administrator},{Administrator},3,system:masters"]);

    public IEnumerable<string> Arguments(string folder) =>
    [
        "--data-dir", DataOf(folder),
        "--token-auth-file", TokensOf(folder),
        .. store is null
            ? (string[])
            [
                // Controllers and nodes would do work of their own.
                "--api-port", $"{Client.Port}",
                "--disable-controllers", "--disable-scheduler", "--simulated-nodes", "0",
            ]
            : ["--secure-port", $"{Client.Port}", "--etcd-servers", $"http://{store}"],
    ];

    private static string DataOf(string folder) => Path.Combine(folder, "data");
}
