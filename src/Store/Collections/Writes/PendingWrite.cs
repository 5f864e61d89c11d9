using Keelson.Store.Collections.Json;

namespace Keelson.Store.Collections.Writes;

/// <summary>A transaction's last write of a key. It gets its unknown members at the commit.</summary>
/// <param name="Write">Decides as if there were no unknown members.</param>
/// <param name="Format">Null if the collection has a serializer of its own.</param>
/// <param name="Item">As the transaction reads it; null for a deletion.</param>
/// <param name="Body">The serialized value; empty for a deletion.</param>
internal sealed record PendingWrite(ItemWrite Write, ItemFormat? Format, KeyValue? Item, Bytes Body, ItemOrigin Origin)
{
    /// <summary>Decides all writes together, since an object may have moved from one item to another.</summary>
    /// <param name="found">The present item for each write.</param>
    public static ItemStep?[] DecideAll(PendingWrite[] writes, KeyValue?[] found)
    {
        ItemStep?[] steps = [.. writes.Select((each, at) => each.Write.Decide(found[at]))];
        int[] puts = [.. Enumerable.Range(0, writes.Length).Where(at => writes[at] is { Item: { }, Format: { } })];
        if (puts.Length == 0)
        {
            return steps;
        }

        Dictionary<Bytes, KeyValue> stored = found.OfType<KeyValue>().ToDictionary(static item => item.Key);
        List<ItemChange> changes = [];
        foreach ((ItemWrite write, ItemFormat? format, _, Bytes body, ItemOrigin from) in puts.Select(at => writes[at]))
        {
            changes.Add(new(write.Key, from.JsonOf(stored.GetValueOrDefault(from.Key)), body, format!.Value.Known));
        }

        // The items from which no value stems are deleted or displaced.
        Array.ForEach(puts, at => stored.Remove(writes[at].Origin.Key));
        foreach (PendingWrite each in writes)
        {
            if (each.Format is { } format && stored.TryGetValue(each.Write.Key, out KeyValue? item))
            {
                changes.Add(new ItemChange(item.Key, format.Open(item), written: default, format.Known));
            }
        }

        foreach ((int at, Bytes json) in puts.Zip(UnknownMemberMerge.Keep(changes) ?? []))
        {
            steps[at] = steps[at]!.Value with { Value = writes[at].Format!.Value.Close(json) };
        }

        return steps;
    }

    /// <summary>The origin of a value that stems from this write. Another type may not know all its members.</summary>
    public ItemOrigin OriginFor(ItemFormat? other) => other is { } format && format != Format
        ? new ItemOrigin(Origin.Key, stored => format.Open(Complete(stored)))
        : Origin;

    /// <summary>The item with the unknown members of its origin.</summary>
    public KeyValue? Complete(KeyValue? origin) => Item is not null && Format is { } format
        ? new KeyValue
        {
            Key = Item.Key,
            Value = format.Close(UnknownMemberMerge.Keep(Item.Key, Origin.JsonOf(origin), Body, format.Known)),
        }
        : Item;
}
