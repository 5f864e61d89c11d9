using Keelson.Base.Codec;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.Store.Tests.Host;
using Keelson.Store.Tree;

namespace Keelson.Store.Tests.Mvcc;

/// <summary>Users and roles of any size, which a setting may not have.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AuthRecordsTests : IDisposable
{
    private const int Max = TreeEntry.PayloadBytesMax;

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly SimulatedDisk _disk = new(new SeededRandom(1));

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Record_OfAnySize_IsReadAsItWasWritten()
    {
        await using StoreEngine engine = SimulatedEngine.Open(_disk, new ManualClock());
        foreach (int bytes in (int[])[10, Max, Max + 1, (20 * Max) + 3, 2 * Max, 0, Max + 5, 7])
        {
            byte[] role = RecordOf(bytes);
            await WriteAsync(engine, "auth/role/a", role);
            await WriteAsync(engine, "auth/role/ab", RecordOf(Max + bytes));
            Assert.That(Read(engine)["auth/role/a"], Is.EqualTo(role), $"{bytes} bytes");
            Assert.That(Read(engine)["auth/role/ab"], Is.EqualTo(RecordOf(Max + bytes)), $"{bytes} bytes");
        }

        await WriteAsync(engine, "auth/role/a", null);
        await WriteAsync(engine, "auth/role/ab", null);
        Assert.That(engine.Readers.Settings(AuthSettings.Prefix), Is.Empty, "no piece is left");
    }

    /// <summary>It knows no pieces, and writes the role as it read it: without the rights that they have.</summary>
    [Test]
    public async Task Record_ThatAnOlderProgramHasWritten_IsThat()
    {
        await using StoreEngine engine = SimulatedEngine.Open(_disk, new ManualClock());
        await WriteAsync(engine, "auth/role/a", RecordOf(3 * Max));
        await ProposeAsync(engine, static request => SettingsApplier.Write(request, "auth/role/a"u8, [1, 2]));
        Assert.That(Read(engine)["auth/role/a"], Is.EqualTo(new byte[] { 1, 2 }));
    }

    [Test]
    public async Task Backup_HasWholeRecords()
    {
        byte[] role = RecordOf(3 * Max);
        string file = Path.Combine(_directory, "backup");
        await using (StoreEngine engine = SimulatedEngine.Open(_disk, new ManualClock()))
        {
            await WriteAsync(engine, "auth/role/a", role);
            await using FileStream backup = File.Create(file);
            using BackupStream snapshot = engine.Snapshots.Begin([]);
            var piece = new byte[1 << 20];
            for (int count = snapshot.Read(piece); count > 0; count = snapshot.Read(piece))
            {
                await backup.WriteAsync(piece.AsMemory(0, count));
            }
        }

        string restored = Path.Combine(_directory, "restored");
        await KeyValueStore.RestoreAsync(file, restored);
        using IOwnedDisk disk = RealDisk.Open(restored);
        await using StoreEngine other = SimulatedEngine.Open(disk, new ManualClock());
        Assert.That(Read(other)["auth/role/a"], Is.EqualTo(role));
    }

    private static byte[] RecordOf(int bytes) =>
        [.. Enumerable.Range(0, bytes).Select(static index => (byte)(index % 251))];

    private static Dictionary<string, byte[]> Read(StoreEngine engine) =>
        AuthRecords.Join(engine.Readers.Settings(AuthSettings.Prefix))
            .ToDictionary(static each => System.Text.Encoding.UTF8.GetString(each.Name), static each => each.Value);

    private static Task WriteAsync(StoreEngine engine, string name, byte[]? record)
    {
        IEnumerable<byte[]> pieces = engine.Readers.Settings(AuthRecords.Pieces).Select(static piece => piece.Name);
        return ProposeAsync(engine, request =>
            AuthRecords.Write(request, System.Text.Encoding.UTF8.GetBytes(name), record, pieces));
    }

    private static async Task ProposeAsync(StoreEngine engine, Action<ProtoBuffer> write)
    {
        var request = new ProtoBuffer();
        write(request);
        Assert.That(
            (await engine.ProposeAsync(RequestKind.Settings, request.Written.ToArray(), null)).Error,
            Is.EqualTo(StoreError.None));
    }
}
