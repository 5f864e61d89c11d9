using System.Collections.Concurrent;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Compatibility.Grpc;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>
/// Members stop while clients write to all of them. A client whose member does not answer tries the next one, as etcd's
/// clients do; an error response would be a fault of the cluster.
/// </summary>
public sealed class ClusterLoadTests
{
    private const int Writers = 6;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ConcurrentQueue<string> _errors = new();
    private readonly int[] _acknowledged = new int[Writers];

    [Test]
    [RetryOnTakenPort]
    public async Task Leader_KilledUnderLoad_LosesNothingAndComesBack()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        await RunAsync(cluster, async () =>
        {
            int leader = cluster.FindLeader();
            cluster.Kill(leader);
            await Task.Delay(TimeSpan.FromSeconds(3));
            cluster.Start(leader);
        });
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Members_RestartedInTurnUnderLoad_AnswerNoErrors()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        await RunAsync(cluster, () =>
        {
            for (int member = 0; member < 3; member++)
            {
                Assert.That(cluster.Stop(member).ExitCode, Is.Zero);
                cluster.Start(member);
            }

            return Task.CompletedTask;
        });
    }

    private async Task RunAsync(ClusterProcesses cluster, Func<Task> disturb)
    {
        // The tests share the fixture, and each writer counts from 1.
        Array.Clear(_acknowledged);
        using var over = new CancellationTokenSource();
        Task[] writing = [.. Enumerable.Range(0, Writers).Select(number => WriteAsync(cluster, number, over.Token))];
        await Task.Delay(TimeSpan.FromSeconds(1));
        int[] before = [.. _acknowledged];
        await Task.Run(disturb);
        int[] after = [.. _acknowledged];
        await Task.Delay(TimeSpan.FromSeconds(1));
        SpinWait.SpinUntil(() => _acknowledged.Zip(after).All(static pair => pair.First > pair.Second), Patience);
        await over.CancelAsync();
        await Task.WhenAll(writing);

        Assert.That(_errors, Is.Empty);
        Assert.That(after.Zip(before, (now, then) => now - then), Is.All.Positive, "everybody went on meanwhile");
        Assert.That(_acknowledged.Zip(after, (now, then) => now - then), Is.All.Positive);
        for (int number = 0; number < Writers; number++)
        {
            ProcessResult read = cluster.Etcdctl([number % 3], "get", $"w{number}", "--print-value-only");
            Assert.That(read.Output.Trim(), Is.EqualTo($"{_acknowledged[number]}"), read.Errors);
        }

        string[] hashes = [.. cluster.Etcdctl("endpoint", "hashkv").Output.Trim().Split('\n')];
        Assert.That(hashes.Select(line => line.Split(',')[1]).Distinct().Count(), Is.EqualTo(1));
    }

    /// <summary>
    /// Writes increasing values. A write with an unknown outcome is repeated, which has no further effect.
    /// </summary>
    private async Task WriteAsync(ClusterProcesses cluster, int number, CancellationToken over)
    {
        EtcdConnection[] members = [.. cluster.Endpoints.Select(endpoint => new EtcdConnection(endpoint))];
        int member = number;
        for (int value = 1; !over.IsCancellationRequested;)
        {
            try
            {
                WireResponse response = await members[member % members.Length].CallAsync("KV/Put", Put(number, value));
                if (response.Status != "0")
                {
                    _errors.Enqueue($"w{number} = {value} by member {member % members.Length}: {response.Text}");
                }

                _acknowledged[number] = value++;
            }
            catch (HttpRequestException)
            {
                member++;
                await Task.Delay(TimeSpan.FromMilliseconds(100), CancellationToken.None);
            }
        }

        Array.ForEach(members, each => each.Dispose());
    }

    private static byte[] Put(int number, int value)
    {
        var request = new ProtoBuffer();
        request.Bytes(1, Encoding.ASCII.GetBytes($"w{number}"));
        request.Bytes(2, Encoding.ASCII.GetBytes($"{value}"));
        return request.Written.ToArray();
    }
}
