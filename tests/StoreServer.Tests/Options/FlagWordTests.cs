using Keelson.EtcdServer.Flags;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>Flags that take one of a few words refuse others, as etcd's do.</summary>
internal sealed class FlagWordTests
{
    [TestCase("--v2-deprecation=nonsense")]
    [TestCase("--v2-deprecation=not-yet")]
    [TestCase("--discovery-fallback=nonsense")]
    public void Word_ThatEtcdRefuses_IsRefusedByName(string flag) => Assert.That(
        (Read(flag) as OptionsReading.Refuse)?.Faults, Has.One.Contains($"\"{flag.Split('=')[1]}\""));

    [TestCase("--v2-deprecation=gone")]
    [TestCase("--v2-deprecation=write-only-drop-data")]
    [TestCase("--v2-deprecation=not-yet --enable-v2")]
    [TestCase("--discovery-fallback=exit")]
    public void Word_ThatEtcdKnows_IsTaken(string flags) =>
        Assert.That(Read(flags), Is.InstanceOf<OptionsReading.Serve>());

    private static OptionsReading Read(string flags) =>
        OptionsReader.Read(flags.Split(' '), new Dictionary<string, string>(), static _ => "");
}
