using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.KeysV2;

/// <summary>
/// The v2 API beside that of a real etcd: the same requests in the same order get the same responses.
/// </summary>
public sealed partial class KeysV2Tests
{
    private const long FirstIndex = 20;

    /// <summary>By then the first changes are forgotten.</summary>
    private const long LateIndex = 1200;

    private EtcdProcess _etcd = null!;
    private StoreProcess _store = null!;
    private KeysSession _expected = null!;
    private KeysSession _actual = null!;

    [OneTimeSetUp]
    public async Task OneTimeSetUp()
    {
        _etcd = EtcdProcess.StartNew("--enable-v2");
        _store = StoreProcess.StartNew("--enable-v2");
        _expected = new KeysSession(_etcd.Endpoint);
        _actual = new KeysSession(_store.Endpoint);
        await _expected.AdvanceAsync(FirstIndex);
        await _actual.AdvanceAsync(FirstIndex);
    }

    [OneTimeTearDown]
    public void OneTimeTearDown()
    {
        _expected?.Dispose();
        _actual?.Dispose();
        _etcd?.Dispose();
        _store?.Dispose();
    }

    [Test]
    public Task Write_OfEveryKindToEveryNode_IsAnsweredAsByRealEtcd() => CompareAsync(KeysRequests.Matrix());

    [Test]
    public Task Request_OfEveryForm_IsAnsweredAsByRealEtcd() => CompareAsync(KeysRequests.Single);

    [Test]
    public async Task Wait_OfEveryForm_IsAnsweredAsByRealEtcd()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew("--enable-v2");
        using StoreProcess store = StoreProcess.StartNew("--enable-v2");
        using var expected = new KeysSession(etcd.Endpoint);
        using var actual = new KeysSession(store.Endpoint);
        foreach (KeysSession session in new[] { expected, actual })
        {
            await session.AdvanceAsync(LateIndex);
        }

        using (Assert.EnterMultipleScope())
        {
            foreach (string request in KeysRequests.Waits)
            {
                (string wanted, string found) = await SendAsync(expected, actual, request);
                Assert.That(found, Is.EqualTo(wanted), request);
            }

            foreach ((string wait, string change) in KeysRequests.LiveWaits)
            {
                Assert.That(
                    await actual.WaitAsync(wait, change), Is.EqualTo(await expected.WaitAsync(wait, change)), wait);
            }
        }
    }

    [TestCase("cluster-health")]
    [TestCase("set /ctl/a one")]
    [TestCase("mk /ctl/a two")]
    [TestCase("mk --in-order /ctl/queue x")]
    [TestCase("setdir --ttl 100 /ctl/dir")]
    [TestCase("update /ctl/a three")]
    [TestCase("set --swap-with-value three /ctl/a four")]
    [TestCase("-o extended get /ctl/a")]
    [TestCase("ls -r --sort /ctl")]
    [TestCase("rm /ctl")]
    [TestCase("rm -r /ctl")]
    public void Etcdctl_OfTheV2Api_PrintsTheSame(string command)
    {
        Assert.That(RunOldEtcdctl(_store, command), Is.EqualTo(RunOldEtcdctl(_etcd, command)));
    }

    private static string RunOldEtcdctl(EtcdApiProcess server, string command)
    {
        ProcessResult result = RunningCommand.Run(
            PeerPrograms.OldEtcdctl, ["--endpoints", server.ClientUrl, .. command.Split(' ')], "",
            new Dictionary<string, string> { ["ETCDCTL_API"] = "2" });
        string text = $"{result.ExitCode} {result.Output}{result.Errors}";
        return LongNumber().Replace(text.Replace(server.Endpoint, "ENDPOINT", StringComparison.Ordinal), "ID");
    }

    /// <summary>Ids of members, and where etcd's tree is in another raft.</summary>
    [GeneratedRegex("[0-9a-f]{13,16}|(?<=Raft-)[^\n]*")]
    private static partial Regex LongNumber();

    /// <summary>At the same time, because of the nodes that expire.</summary>
    private static async Task<(string Expected, string Actual)> SendAsync(
        KeysSession expected, KeysSession actual, string request)
    {
        string[] responses = await Task.WhenAll(expected.SendAsync(request), actual.SendAsync(request));
        return (responses[0], responses[1]);
    }

    private async Task CompareAsync(IEnumerable<string> requests)
    {
        List<string> differences = [];
        int count = 0;
        foreach (string request in requests)
        {
            (string expected, string actual) = await SendAsync(_expected, _actual, request);
            count++;
            if (actual != expected)
            {
                differences.Add($"{request}\n  etcd: {expected.Trim()}\n  ours: {actual.Trim()}");
            }
        }

        Assert.That(differences, Is.Empty, $"{differences.Count} of {count}");
    }
}
