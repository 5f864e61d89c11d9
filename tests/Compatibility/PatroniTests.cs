using System.Text.Json.Nodes;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>
/// Patroni, which keeps PostgreSQL available, holds its lock in the store over the JSON gateway. Debian's packages.
/// </summary>
public sealed class PatroniTests
{
    private const string Patroni = "/usr/bin/patroni";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(40);

    [Test]
    [RetryOnTakenPort]
    public async Task Primary_LeaderOfTheStoreDies_KeepsItsLock()
    {
        string? postgres = Directory.Exists("/usr/lib/postgresql")
            ? Directory.EnumerateDirectories("/usr/lib/postgresql").FirstOrDefault()
            : null;
        if (!File.Exists(Patroni) || postgres is null || !Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("Patroni and PostgreSQL are not installed, or this is not root, who can become postgres");
        }

        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        string[] addresses = ClusterProcesses.FreeEndpoints(2);
        string directory = Directory.CreateTempSubdirectory("keelson-patroni-").FullName;
        try
        {
            using RunningCommand patroni = StartPatroni(directory, postgres!, addresses, cluster.Endpoints);
            await UntilAsync(
                patroni, addresses[0], static state => state["role"]?.GetValue<string>() is "master" or "primary");
            await UntilAsync(patroni, addresses[0], static state => state["dcs_last_seen"] is not null);
            cluster.Kill(cluster.FindLeader());
            long killed = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            JsonNode after = await UntilAsync(
                patroni, addresses[0], state => state["dcs_last_seen"]?.GetValue<long>() > killed + 1);
            Assert.That(after["role"]!.GetValue<string>(), Is.AnyOf("master", "primary"));
            Assert.That(patroni.Output + patroni.Errors, Does.Not.Contain("demoting").And.Not.Contain("demoted"));
            patroni.Terminate();
            patroni.WaitForEnd();
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static RunningCommand StartPatroni(
        string directory, string postgres, string[] addresses, IReadOnlyList<string> store)
    {
        string port = addresses[1].Split(':')[1];
        string configuration = $$"""
            scope: demo
            name: one
            restapi: {listen: "{{addresses[0]}}", connect_address: "{{addresses[0]}}"}
            etcd3: {hosts: "{{string.Join(',', store)}}"}
            bootstrap:
              dcs: {ttl: 30, loop_wait: 1, retry_timeout: 10}
              initdb: [{encoding: UTF8}, no-sync]
              pg_hba: ["host all all 127.0.0.1/32 trust"]
            postgresql:
              listen: "127.0.0.1:{{port}}"
              connect_address: "127.0.0.1:{{port}}"
              data_dir: {{directory}}/data
              bin_dir: {{postgres}}/bin
              pgpass: {{directory}}/pgpass
              authentication:
                superuser: {username: postgres, password: any}
                replication: {username: replicator, password: any}
              parameters: {unix_socket_directories: "{{directory}}", fsync: "off"}
            """;
        string file = Path.Combine(directory, "patroni.yml");
        File.WriteAllText(file, configuration);
        // PostgreSQL refuses to run as root.
        RunningCommand.Run("chown", ["-R", "postgres", directory], "").RequireSuccess();
        return RunningCommand.Start("runuser", ["-u", "postgres", "--", Patroni, file]);
    }

    /// <summary>Asks Patroni for its state until it is as wanted.</summary>
    private static async Task<JsonNode> UntilAsync(
        RunningCommand patroni, string address, Func<JsonNode, bool> isWanted)
    {
        using var http = new HttpClient();
        using var limit = new CancellationTokenSource(Limit);
        string last = "nothing";
        while (!limit.IsCancellationRequested)
        {
            try
            {
                using HttpResponseMessage response = await http.GetAsync($"http://{address}/patroni", limit.Token);
                last = await response.Content.ReadAsStringAsync(limit.Token);
                if (JsonNode.Parse(last) is { } state && isWanted(state))
                {
                    return state;
                }
            }
            catch (HttpRequestException exception)
            {
                last = exception.Message;
            }

            await Task.Delay(200);
        }

        Assert.Fail($"Patroni's last state: {last}\n{patroni.Output}\n{patroni.Errors}");
        throw new InvalidOperationException();
    }
}
