using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility.KeysV2;

/// <summary>The tree of the v2 API is one for the whole cluster, whatever happens to its leader.</summary>
public sealed class KeysClusterTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Test]
    [RetryOnTakenPort]
    public async Task Leader_KilledWhileClientsWait_CostsNoEventAndNoExpiry()
    {
        using var cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3), ["--enable-v2"]);
        int leader = cluster.FindLeader();
        KeysSession[] sessions = [.. cluster.Endpoints.Select(static endpoint => new KeysSession(endpoint))];
        KeysSession[] survivors = [.. sessions.Where((_, member) => member != leader)];
        await sessions[leader].SendAsync("PUT /v2/keys/short value=1&ttl=4");
        await sessions[leader].SendAsync("PUT /v2/keys/dir/a value=1");
        Task<string[]>[] streams = [.. survivors.Select(static session => ReadAsync(session, 4))];

        cluster.Kill(leader);
        await WriteAsync(survivors[0], "PUT /v2/keys/dir/b value=2");
        await WriteAsync(survivors[1], "DELETE /v2/keys/dir?recursive=true");
        string[][] seen = [.. await Task.WhenAll(streams).WaitAsync(WaitTimeout)];

        cluster.Start(leader);
        string[] replayed = await ReadAsync(sessions[leader], 4).WaitAsync(WaitTimeout);
        Assert.Multiple(() =>
        {
            Assert.That(seen[0], Has.Some.Contains("\"expire\"").And.Some.Contains("/dir/b"));
            Assert.That(seen[0], Has.Some.Contains("\"delete\""));
            Assert.That(seen[1], Is.EqualTo(seen[0]));
            Assert.That(replayed, Is.EqualTo(seen[0]));
        });
        foreach (KeysSession session in sessions)
        {
            Assert.That(
                await session.SendAsync("GET /v2/keys/?recursive=true&quorum=true"), Does.Not.Contain("nodes"));
            session.Dispose();
        }
    }

    /// <summary>All members write at the same time, and every write counts once.</summary>
    [Test]
    public async Task CompareAndSwap_OnAllMembersAtOnce_LosesNothing()
    {
        const int Rounds = 40;
        using var cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3), ["--enable-v2"]);
        KeysSession[] sessions = [.. cluster.Endpoints.Select(static endpoint => new KeysSession(endpoint))];
        await sessions[0].SendAsync("PUT /v2/keys/count value=0");

        await Task.WhenAll(sessions.Select(static session => AddAsync(session, Rounds)));

        Assert.That(
            await sessions[0].SendAsync("GET /v2/keys/count?quorum=true"),
            Does.Contain($"\"value\":\"{sessions.Length * Rounds}\""));
        Array.ForEach(sessions, static session => session.Dispose());
    }

    private static async Task AddAsync(KeysSession session, int rounds)
    {
        for (int done = 0; done < rounds;)
        {
            // Without a quorum, a member may not know the key yet.
            string[] parts = (await session.SendAsync("GET /v2/keys/count?quorum=true")).Split("\"value\":\"");
            int value = int.Parse(parts[1].Split('"')[0], CultureInfo.InvariantCulture);
            string response = await session.SendAsync($"PUT /v2/keys/count value={value + 1}&prevValue={value}");
            done += response.StartsWith("200", StringComparison.Ordinal) ? 1 : 0;
        }
    }

    /// <summary>While there is no leader, writes fail; they are repeated until one is there.</summary>
    private static async Task WriteAsync(KeysSession session, string request)
    {
        string response = await session.SendAsync(request);
        while (!response.StartsWith("20", StringComparison.Ordinal))
        {
            response = await session.SendAsync(request);
        }
    }

    /// <summary>The changes from the second one on.</summary>
    private static async Task<string[]> ReadAsync(KeysSession session, int count)
    {
        using HttpResponseMessage response =
            await session.BeginAsync("GET /v2/keys/?wait=true&recursive=true&stream=true&waitIndex=2");
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        var lines = new string[count];
        for (int line = 0; line < count; line++)
        {
            lines[line] = KeysResponse.Of((await reader.ReadLineAsync())!);
        }

        return lines;
    }
}
