using System.Text;
using Keelson.ApiServer.Encryption;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Tests.Status;
using Keelson.Hosting.Tests.Upgrades;
using Keelson.Machines;
using Keelson.Machines.Backups;
using Keelson.Machines.Keys;
using Keelson.Machines.Membership;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Objects.CoreV1;
using Keelson.Processes;
using Keelson.Rpc;

namespace Keelson.Hosting.Tests.Keys;

/// <summary>Goal: Secrets are encrypted by default, but never so that a master cannot read them.</summary>
[Category("Long")]
internal sealed class DefaultEncryptionTests : HostFixture
{
    private const string Encrypted = "k8s:enc:secretbox:";

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private ControlPlaneOptions Former => Options with { RotatesKeys = true, HasControllers = false };

    private ControlPlaneOptions Default => Former with { EncryptsSecretsByDefault = true };

    [Test]
    public async Task NewCluster_StoresNoPlainSecret_AndKeepsReadingThemUnderAGivenConfiguration()
    {
        await using (ControlPlaneHost plane = await StartAsync(Default))
        {
            await CreateAsync(plane, "first");
            Assert.That(await ReadStoredAsync(plane, "first"), Does.StartWith(Encrypted));
        }

        await using (ControlPlaneHost plane = await StartWithConfigurationAsync("configmaps"))
        {
            await CreateAsync(plane, "second");
            Assert.That(await ReadStoredAsync(plane, "second"), Does.StartWith(Encrypted));
        }

        await using ControlPlaneHost own = await StartWithConfigurationAsync("secrets");
        await CreateAsync(own, "third");
        Assert.That(await ReadStoredAsync(own, "third"), Does.StartWith("k8s:enc:aescbc:"));
        Assert.That((await own.Admin.ListAsync<Secret>("default")).Items, Has.Count.EqualTo(3));
    }

    [Test]
    public async Task Master_ThatLacksTheKeyOfTheSecrets_WaitsUntilAPersonGivesItUp()
    {
        await using ControlPlaneHost plane = await StartAsync(Default);
        await CreateAsync(plane, "first");
        string rebuilt = Directory.CreateDirectory(Path.Combine(Root, "rebuilt")).FullName;
        Task waiting = new MissedKey(plane.KeyValues, rebuilt, new HostContext(Clock)).WaitAsync(default);
        DateTimeOffset late = Clock.GetUtcNow().AddMinutes(2);
        await AdvanceUntilAsync(5 * Step, () => Clock.GetUtcNow() > late);
        Assert.That(waiting.IsCompleted, Is.False);

        await File.WriteAllTextAsync(Troubles.Find(rebuilt, MissedKey.Topic)!.Advice!.Split("`touch ")[1][..^1], "");
        await AdvanceUntilAsync(Step, () => waiting.IsCompleted);
        await waiting;
        Assert.That(Troubles.ReadAll(rebuilt), Is.Empty);
    }

    [Test]
    public async Task Master_ThatWaitsForTheKeyOfTheSecrets_SavesNoBackup()
    {
        await using ControlPlaneHost plane = await StartAsync(Default);
        await CreateAsync(plane, "first");
        string[] keys = SecretsKeyFile.Read(Root);
        SecretsKeyFile.Write(Root, [SecretsKeyFile.CreateProvider()]);
        var context = new HostContext(Clock);
        Task waiting = new MissedKey(plane.KeyValues, Root, context).WaitAsync(default);
        await AdvanceUntilAsync(Step, () => Troubles.Find(Root, MissedKey.Topic) is not null);
        string file = Path.Combine(Root, "saved.backup");
        Task SaveAsync() => new ClusterBackup(context, new Progress<ulong>()).RunAsync(Root, file, default);

        await Assert.ThatAsync(SaveAsync, Throws.TypeOf<IOException>().With.Message.Contains("would lack that key"));
        Assert.That(file, Does.Not.Exist);

        SecretsKeyFile.Write(Root, keys);
        await AdvanceUntilAsync(Step, () => waiting.IsCompleted);
        await SaveAsync();
        Assert.That(file, Does.Exist);
    }

    [Test]
    public void FirstMaster_ThatHasOnlyLostItsStore_MakesNoKeyOfItsOwn()
    {
        File.WriteAllText(Path.Combine(Root, OwnFiles.StorePeers), "a1 https://127.0.0.2:2380\n");
        MasterKeys.PrepareNewCluster(Default);
        Assert.That(SecretsKeyFile.PathIn(Root), Does.Not.Exist);
    }

    [Test]
    public async Task ExistingCluster_WaitsForItsUpgradeAndItsMastersTokens_AndThenGivesUpThePlainText()
    {
        string token;
        await using (ControlPlaneHost former = await StartAsync(Former))
        {
            await CreateAsync(former, "old");
            Assert.That(await ReadStoredAsync(former, "old"), Does.Contain(PlainText));
            await UpgradeSample.SetStageAsync(former, RolloutStage.Upgrading);
            token = await new JoinTokens(former.Admin).CreateAsync(MachineRole.Master, end: null, encrypted: null);
        }

        await using ControlPlaneHost plane = await StartAsync(Default);
        Assert.That(SecretsKeyFile.PathIn(Root), Does.Not.Exist);
        await UpgradeSample.SetStageAsync(plane, RolloutStage.Done);
        await UntilTroubleAsync($"keelson token delete {token[..6]}");
        Assert.That(SecretsKeyFile.PathIn(Root), Does.Not.Exist);

        await new JoinTokens(plane.Admin).DeleteAsync(token);
        await AdvanceUntilAsync(Step, () => HintFile.StaleSecrets.IsIn(Root));
        Assert.That(await ReadStoredAsync(plane, "old"), Does.StartWith(Encrypted));
        Assert.That((await plane.Admin.GetAsync<Secret>("default", "old")).Data!["word"], Is.EqualTo(Word));

        Assert.That(HistoryHasPlainText());
        await AdvanceUntilAsync(10 * Step, async () =>
        {
            // This stands for the leases and compactions of a cluster's next minutes.
            var lease = new PutCommand("lease"u8.ToArray(), new byte[50_000]);
            RpcResult<PutReply> put = await plane.KeyValues.PutAsync(lease, default);
            await plane.KeyValues.CompactAsync(put.Value!.Header.Revision, default);
            return !HintFile.StaleSecrets.IsIn(Root) && !HistoryHasPlainText();
        });
        Assert.That(Troubles.ReadAll(Root).Select(static trouble => trouble.Topic), Has.None.EqualTo("encryption"));
    }

    [Test]
    public async Task ExistingCluster_WhoseSecretsCannotAllBeWritten_BeginsNoRotation()
    {
        await using (ControlPlaneHost former = await StartAsync(Former))
        {
            await CreateAsync(former, "old");
            var unreadable = new PutCommand(KeyOf("lost"), Encoding.UTF8.GetBytes($"{Encrypted}v1:gone:x"));
            Assert.That((await former.KeyValues.PutAsync(unreadable, default)).IsOK);
        }

        await using ControlPlaneHost plane = await StartAsync(Default);
        await UntilTroubleAsync("not all encrypted");

        Assert.That((await new RotationStore(plane.KeyValues).ReadAsync(default)).Plan, Is.Null);
        Assert.That(SecretsKeyFile.PathIn(Root), Does.Not.Exist);
    }

    [TestCase("", null)]
    [TestCase("m2 earlier", "the master m2 runs an earlier release")]
    [TestCase("m2 silent", "the master m2 must take part")]
    [TestCase("a1 silent", null)]
    [TestCase("n1 silent", null)]
    public void Rule_NeedsTheWordOfEveryMaster(string odd, string? obstacle)
    {
        MachineFacts facts = ClusterSample.Of("m1 m2 a1 n1", report => odd == $"{report.Name} silent"
            ? ClusterSample.Silence
            : new(report with { AwaitsEncryption = odd != $"{report.Name} earlier" }, null));
        Assert.That(EncryptionRule.FindObstacle(facts), obstacle is null ? Is.Null : Does.StartWith(obstacle));
    }

    [Test]
    public void Rule_WaitsForAnApiServerThatIsNoMaster()
    {
        MachineFacts facts =
            ClusterSample.Of("m1", static report => new(report with { AwaitsEncryption = true }, null));
        facts = facts with { Servers = [new("10.0.0.1:6443"), new("10.0.0.9:6443") { Error = new("unknown CA") }] };
        Assert.That(
            EncryptionRule.FindObstacle(facts),
            Does.StartWith("an API server that is no master"));
    }

    [Test]
    public void Status_SaysThatSecretsArePlain_WhileAMasterWaits([Values] bool waits)
    {
        MachineFacts facts = ClusterSample.Of("m1", report => new(report with { AwaitsEncryption = waits }, null));
        Assert.That(
            MachineDiagnosis.Of(facts).Select(static finding => finding.Text),
            Has.Exactly(waits ? 1 : 0).Contains("plain text"));
    }

    private static byte[] Word => "a hidden word"u8.ToArray();

    private static string PlainText => Convert.ToBase64String(Word);

    private static byte[] KeyOf(string name) => Encoding.UTF8.GetBytes($"/registry/secrets/default/{name}");

    private static Task<Secret> CreateAsync(ControlPlaneHost plane, string name) => plane.Admin.CreateAsync(
        new Secret { Metadata = { Namespace = "default", Name = name }, Data = new() { ["word"] = Word } });

    private static async Task<string> ReadStoredAsync(ControlPlaneHost plane, string name)
    {
        using RangeReply read =
            (await plane.KeyValues.RangeAsync(new RangeCommand(KeyBounds.Single(KeyOf(name))), default)).Value!;
        return Encoding.Latin1.GetString(read.Values[0].Value.Span);
    }

    private bool HistoryHasPlainText()
    {
        try
        {
            return Directory.GetFiles(Path.Combine(Root, "store"), "history-*")
                .Any(static file => StoredFile.Find(File.ReadAllBytes(file), Encoding.Latin1.GetBytes(PlainText)) >= 0);
        }
        catch (FileNotFoundException)
        {
            // The store is just removing files.
            return true;
        }
    }

    private Task UntilTroubleAsync(string part) =>
        AdvanceUntilAsync(10 * Step, () => Troubles.ReadAll(Root).Any(trouble => trouble.Text.Contains(part)));

    private async Task<ControlPlaneHost> StartWithConfigurationAsync(string resource)
    {
        string file = Path.Combine(Root, "given.yaml");
        await File.WriteAllTextAsync(file, $$"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [{{resource}}]
              providers:
              - aescbc: {keys: [{name: given, secret: {{Convert.ToBase64String(new byte[32])}} }]}
              - identity: {}
            """);
        return await StartAsync(
            Former with { ConfigureApiServer = api => api with { Encryption = new EncryptionOptions(file) } });
    }
}
