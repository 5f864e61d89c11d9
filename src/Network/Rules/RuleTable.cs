using Keelson.Base;

namespace Keelson.Network.Rules;

/// <summary>
/// The desired contents of a node's table, and their difference from what was last written. An item stays as long as
/// any of those that added it still wants it.
/// </summary>
internal sealed class RuleTable(IPFamily family)
{
    private readonly Dictionary<(string, string), (TableItem Item, int Users)> _items = [];

    /// <summary>What was last written, for the items that were touched since; null for nothing.</summary>
    private Dictionary<(string, string), TableItem?> _written = [];

    public IEnumerable<TableItem> Items => _items.Values.Select(static item => item.Item);

    public void Replace(IEnumerable<TableItem> before, IEnumerable<TableItem> after)
    {
        foreach (TableItem item in before)
        {
            (TableItem known, int users) = _items[item.Id];
            _written.TryAdd(item.Id, known);
            if (users > 1)
            {
                _items[item.Id] = (known, users - 1);
            }
            else
            {
                _items.Remove(item.Id);
            }
        }

        foreach (TableItem item in after)
        {
            (TableItem? known, int users) = _items.GetValueOrDefault(item.Id);
            Invariant.Require(known is null || known == item);
            _written.TryAdd(item.Id, known);
            _items[item.Id] = (item, users + 1);
        }
    }

    /// <summary>The commands for the difference, which counts as written from now on; empty if there is none.</summary>
    public TableScripts TakeChanges()
    {
        List<TableItem> added = [];
        List<TableItem> removed = [];
        foreach (((string, string) id, TableItem? before) in _written)
        {
            TableItem? now = _items.GetValueOrDefault(id).Item;
            if (now != before && now is not null)
            {
                added.Add(now);
            }

            if (now != before && before is not null)
            {
                removed.Add(before);
            }
        }

        _written = [];
        return new TableScripts(
            new NftScript(family).Prepare(added).ToString(),
            new NftScript(family).Disable(removed).Add(added).ToString());
    }

    /// <summary>The commands that write everything, whatever is there.</summary>
    /// <param name="startsOver">
    /// Also works on a table whose sets have other types, but forgets which endpoint each client had.
    /// </param>
    public TableScripts TakeAll(bool startsOver)
    {
        _written = [];
        TableItem[] all = [.. Items];
        var script = new NftScript(family);
        return new TableScripts(
            startsOver ? "" : new NftScript(family).Prepare(all).ToString(),
            (startsOver ? script.DeleteTable() : script).EmptyChains().Add(all).ToString());
    }
}
