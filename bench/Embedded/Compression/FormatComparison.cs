using Keelson.Bench.Embedded.Cases;
using Keelson.Bench.Embedded.Documents;
using Keelson.Bench.Embedded.Stores;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Remote;
using Keelson.Store;

namespace Keelson.Bench.Embedded.Compression;

/// <summary>Compares a compressed history with a plain one, and its size with that of etcd and SQLite.</summary>
/// <param name="root">Where data directories are made.</param>
internal sealed class FormatComparison(int rounds, string root)
{
    private const int Orders = 100_000;
    private const int RandomBytes = 64 << 20;

    private readonly List<Row> _rows = [];

    /// <param name="etcd">NAME=COMMAND.</param>
    /// <param name="objects">The store of a stopped master.</param>
    public async Task RunAsync(string etcd, string objects, string results)
    {
        Item[] registry = ReadAll(objects, KeyRange.Prefix("/registry/"));
        await CompareAsync("Kubernetes' objects", registry);
        Row disk = _rows.Single(static row => row.Figure == FormatLoad.Disk);
        List<Row> peers = [disk with { Beside = "etcd", Other = await MeasureEtcdAsync(etcd, registry) }];

        (string ours, string theirs) = (await LoadOrdersAsync("Keelson"), await LoadOrdersAsync("SQLite"));
        peers.Add(new Row("documents", FormatLoad.Disk, "SQLite", DiskUse.Megabytes(theirs), DiskUse.Megabytes(ours)));
        Show("beside other stores", peers);
        await CompareAsync("documents", ReadAll(ours, KeyRange.All));
        Array.ForEach([ours, theirs], static folder => Directory.Delete(folder, recursive: true));

        foreach (int length in (int[])[Sample.ValueBytes, 4096])
        {
            await CompareAsync($"random values of {length} bytes", RandomItems(length));
        }

        ResultFile.Append(results, "compression", _rows);
    }

    private static Item[] ReadAll(string folder, KeyRange keys)
    {
        using KeyValueStore store = KeyValueStore.OpenReadOnly(folder, new StoreOptions());
        return
        [
            .. store.Enumerate(keys).OrderBy(static each => each.ModRevision)
                .Select(static each => new Item(each.Key.Memory.ToArray(), each.Value.Memory.ToArray())),
        ];
    }

    private static Item[] RandomItems(int length)
    {
        var items = new Item[RandomBytes / length];
        for (int number = 0; number < items.Length; number++)
        {
            items[number] = new Item(Sample.Key(number), new byte[length]);
            Random.Shared.NextBytes(items[number].Value);
        }

        return items;
    }

    private string NewFolder() => Directory.CreateDirectory(Path.Combine(root, $"{Guid.NewGuid():N}")).FullName;

    private async Task<string> LoadOrdersAsync(string kind)
    {
        string folder = NewFolder();
        using IOrderStore store = OrderComparison.Stores[kind](folder);
        await store.LoadAsync(
            Enumerable.Range(0, Orders).Select(static order => BenchOrder.Of(order, Orders / BenchOrder.PerCustomer)));
        return folder;
    }

    /// <summary>Only the database counts. The log of etcd would add at least 128 MB.</summary>
    private async Task<double> MeasureEtcdAsync(string etcd, Item[] items)
    {
        using var process = ServerProcess.StartFresh(ServerKind.Parse(etcd), root);
        await using (var store = new RemoteStore(new() { Endpoints = [new($"http://{process.Client}")] }))
        {
            foreach (Item item in items)
            {
                await store.PutAsync(item.Key, item.Value);
            }
        }

        process.Stop();
        return DiskUse.Megabytes(Directory.GetFiles(process.Folder, "db", SearchOption.AllDirectories).Single());
    }

    /// <summary>The formats take turns. The first round only compiles the code.</summary>
    private async Task CompareAsync(string data, Item[] items)
    {
        List<(Dictionary<string, double> Plain, Dictionary<string, double> Compressed)> all = [];
        for (int round = 0; round <= rounds; round++)
        {
            Screen.Progress($"round {round}: {data}");
            all.Add((
                await new FormatLoad(items, NewFolder(), compresses: false).MeasureAsync(),
                await new FormatLoad(items, NewFolder(), compresses: true).MeasureAsync()));
        }

        double Median(IEnumerable<double> figures) => figures.Skip(1).Order().ElementAt(rounds / 2);

        List<Row> rows =
        [
            .. all[0].Plain.Keys.Select(name => new Row(
                data,
                name,
                "plain",
                Median(all.Select(each => each.Plain[name])),
                Median(all.Select(each => each.Compressed[name])))),
        ];
        Show($"{data}: {items.Length:N0} keys, medians of {rounds} rounds", rows);
    }

    private void Show(string title, List<Row> rows)
    {
        _rows.AddRange(rows);
        Screen.Show(title, ["", "beside", "there", "compressed", "ratio"], rows.Select(static row => row.Cells()));
    }

    private sealed record Row(string Data, string Figure, string Beside, double Other, double Compressed)
    {
        public IReadOnlyList<string> Cells() =>
            [Figure, Beside, Screen.Number(Other), Screen.Number(Compressed), $"{Compressed / Other:F2}"];
    }
}
