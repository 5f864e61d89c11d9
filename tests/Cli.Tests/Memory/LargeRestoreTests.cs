using System.Diagnostics;
using Keelson.Processes;
using Keelson.Store;

namespace Keelson.Cli.Tests.Memory;

/// <summary>Goal: the program restores a continuous backup that is larger than its memory.</summary>
/// <remarks>KEELSON_RESTORE_TEST_GB=n restores that much under 1 GiB instead, for the benchmark.</remarks>
[Category("Native")]
internal sealed class LargeRestoreTests
{
    private const int ValueBytes = 1000;
    private const int PutsAtOnce = 1000;

    private readonly Random _random = new(20_27);
    private string _root = null!;

    [SetUp]
    public void SetUp() => _root = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Restore_OfMoreThanItsMemory_HasTheStoresHash()
    {
        (int keys, long memory) = Environment.GetEnvironmentVariable("KEELSON_RESTORE_TEST_GB") is { } gigabytes
            ? (1_000_000 * int.Parse(gigabytes, CultureInfo.InvariantCulture), 1L << 30)
            : (400_000, 256L << 20);
        // One half is in the base, and the other in the changes.
        await FillAsync(keys / 2, backup: null);
        HistoryHash expected = await FillAsync(keys / 2, new ContinuousBackupOptions($"{_root}/backup"));
        Directory.Delete($"{_root}/data", recursive: true);

        using var limit = MemoryLimit.Create(memory);
        (string program, string[] arguments) = limit.Wrap(
            [.. KeelsonProcess.Program, "store", "snapshot", "restore", "backup", "--data-dir", "data"]);
        var clock = Stopwatch.StartNew();
        using Process restore = Process.Start(
            new ProcessStartInfo(program, arguments) { WorkingDirectory = _root, RedirectStandardError = true })!;
        string errors = await restore.StandardError.ReadToEndAsync();
        await restore.WaitForExitAsync();
        TestContext.Progress.WriteLine(
            $"{keys / 1e6} GB restored in {clock.Elapsed.TotalSeconds:0} s under {memory >> 20} MiB "
            + $"(enforced: {limit.IsEnforced})");

        Assert.That(restore.ExitCode, Is.Zero, errors);
        await using var restored = KeyValueStore.Open($"{_root}/data");
        Assert.That(await restored.HashAsync(), Is.EqualTo(expected));
    }

    /// <summary>The keys are random, and so is half of each value.</summary>
    private async Task<HistoryHash> FillAsync(int keys, ContinuousBackupOptions? backup)
    {
        await using var store = KeyValueStore.Open($"{_root}/data", new StoreOptions { ContinuousBackup = backup });
        await AwaitBackupAsync(store);
        for (int written = 0; written < keys; written += PutsAtOnce)
        {
            await Task.WhenAll(Enumerable.Range(0, PutsAtOnce).Select(_ =>
            {
                byte[] value = new byte[ValueBytes];
                _random.NextBytes(value.AsSpan(ValueBytes / 2));
                return store.PutAsync($"k/{_random.NextInt64():x16}", value).AsTask();
            }));
        }

        await AwaitBackupAsync(store);
        return await store.HashAsync();
    }

    private static async Task AwaitBackupAsync(KeyValueStore store)
    {
        while (store.BackupStatus is { Lag.Ticks: > 0 } status)
        {
            Assert.That(status.Error, Is.Null);
            await Task.Delay(100);
        }
    }
}
