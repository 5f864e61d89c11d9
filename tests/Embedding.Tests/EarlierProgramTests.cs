using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Programs that were written against the first API compile against today's, and do what they did.</summary>
public sealed class EarlierProgramTests
{
    private static readonly string[] Printed =
    [
        "put 2 3 1 2",
        "deleted 1 1 at 5",
        "got a 2 2 0",
        "created 2 changed 3",
        "range 5 1 2 True",
        "count 1 of 5",
        "transaction True 6 0:0: 1:1: 1:1: 0:0: 0:0:1",
        "lease 60 True 7 True",
        "revoked True True",
        "watched 2 False 1",
        "covered True",
        "refused EmptyKey: key is not provided: a key has at least one byte",
        "refused InUse",
        "saved True True -1",
        "compacted 8 0 False",
        "restored 108 108 0 False",
        "refused NotFound",
        "bytes AB 2 False 65 2 True",
        "keys a c 2 True",
        "revisions 6 True -1",
        "leases True",
        "time True True",
        "chance True",
        "results 13 13 PutResult { Revision = 3, Previous = KeyValue { Key = k, Value = v, CreateRevision "
            + "= 2, ModRevision = 3, Version = 2, Lease = 0 } }",
        "exceptions the request was refused: Corrupt; file is damaged at offset 1: expected expected, "
            + "found found; full",
    ];

    [Test]
    public async Task EarlierProgram_OverTodaysStore_PrintsWhatItAlwaysDid()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
        try
        {
            Assert.That(await new EarlierProgram(directory).RunAsync(), Is.EqualTo(Printed));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Test]
    public async Task ReadingHelpers_OnAProgramsOwnStore_CallOnlyItsReads()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.PutAsync("config/k", "v");
        List<string> calls = [];
        IKeelsonStore own = Plugins.HookedStore.Create(store, calls.Add);

        await own.EnumerateAsync(KeyRange.All).CountAsync();
        await own.GetOrCreateAsync("config/k", static _ => new("new"));
        await own.GetLockHolderAsync("lock");
        Assert.That(calls, Is.EqualTo(["Range", "Get", "Range"]));
    }

    /// <summary>The mock refuses every asynchronous method, as one does that was set up before they existed.</summary>
    [Test]
    public async Task Helpers_OnAMockWithOnlySynchronousReads_UseThose()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.PutAsync("k", "v");
        IKeelsonStore mock = Plugins.SynchronousStore.Over(store);

        Assert.That($"{(await mock.GetOrCreateAsync("k", static _ => new("new"))).Value}", Is.EqualTo("v"));
        Assert.That(await mock.EnumerateAsync(KeyRange.All).CountAsync(), Is.EqualTo(1));
    }
}
