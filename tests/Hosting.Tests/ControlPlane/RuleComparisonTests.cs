using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Stores;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Hosting.Tests.ControlPlane;

/// <summary>Goal: masters notice when their rules differ, and when they agree again.</summary>
internal sealed class RuleComparisonTests : HostFixture
{
    [TestCase("--a=1\n--b=2", "--b=2\n--a=1", "--a=1\n--b=2")]
    [TestCase("", "", "")]
    [TestCase("--a=1", "--a=2", "--a=1", "--a is one way on m1, m3; another on m2")]
    [TestCase("", "--a=1", "--a=1", "--a is one way on m2, m3; missing on m1")]
    [TestCase("--a=1\n--a/1", "--a=1", "--a=1\n--a/1")]
    [TestCase("--a=1\n--a/1", "--a=1", "--a=1\n--a/2", "a file that --a names is one way on m1; another on m3")]
    public void Differences_NameFlagsAndMasters(string first, string second, string third, params string[] expected) =>
        Assert.That(
            RuleComparison.FindDifferences(
                new Dictionary<string, string> { ["m3"] = third, ["m1"] = first, ["m2"] = second }),
            Is.EqualTo(expected));

    [Test]
    public async Task Difference_InAReloadedFile_EndsWhenTheFileIsCorrected()
    {
        await using StoreNode store = (await StoreNode.StartAsync(MasterStore.OnSocket(Options), NullLogger.Instance))!;
        Directory.CreateDirectory($"{Root}/pki");
        await File.WriteAllTextAsync($"{Root}/pki/service-accounts.key", "key");
        await using RuleComparison first = Start(store, "m1", "allow");
        await using RuleComparison second = Start(store, "m2", "deny");
        using StoreConnection reader = StoreConnection.Open(Root, ClusterSettings.Default, TimeSpan.FromMinutes(1))[0];
        Task ExpectAsync(params string[] differences) => AdvanceUntilAsync(TimeSpan.FromSeconds(5), async () =>
        {
            var stored = await reader.ListKeysAsync(RuleComparison.Prefix, needsMajority: true, hasValues: true);
            var masters = RuleComparison.Read(stored.Value!.Kvs.Select(pair => (pair.Key.Memory, pair.Value.Memory)));
            return masters.Count == 2 && RuleComparison.FindDifferences(masters).SequenceEqual(differences);
        });

        await ExpectAsync("--rules is one way on m1; another on m2");
        File.Copy($"{Root}/m1", $"{Root}/next");
        File.Move($"{Root}/next", $"{Root}/m2", overwrite: true);
        await ExpectAsync();
    }

    private RuleComparison Start(StoreNode store, string master, string rules)
    {
        File.WriteAllText($"{Root}/{master}", rules);
        var shared = new SharedFlags(new SharedFlag("--rules", FlagSharing.ComparedFile, static _ => true));
        var comparison = new RuleComparison(shared, Root, [new("--rules", $"{Root}/{master}")], Clock);
        comparison.Start(store.KeyValues!, master, NullLogger.Instance);
        return comparison;
    }
}
