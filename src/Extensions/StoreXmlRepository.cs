using System.Xml.Linq;
using Keelson.Store;
using Keelson.Store.Locks;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Keelson.Extensions;

/// <summary>XML elements of data protection, one per key.</summary>
internal sealed class StoreXmlRepository(IKeelsonStore store, string prefix) : IDeletableXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => [.. Read().Select(static found => found.Element)];

    public void StoreElement(XElement element, string friendlyName)
    {
        // The friendly name is optional, and need not be unique. A key that is replaced can never be made again.
        string text = element.ToString(SaveOptions.DisableFormatting);
        if (string.IsNullOrEmpty(friendlyName) || !TryCreate(prefix + friendlyName, text))
        {
            store.Put($"{prefix}{friendlyName}{Guid.NewGuid()}", text);
        }
    }

    /// <summary>As the interface demands, the first deletion that fails prevents the remaining deletions.</summary>
    public bool DeleteElements(Action<IReadOnlyCollection<IDeletableElement>> chooseElements)
    {
        StoredElement[] found = [.. Read().Where(IsOwn)];
        chooseElements(found);
        return found.Where(static each => each.DeletionOrder is not null).OrderBy(static each => each.DeletionOrder)
            .All(chosen => TryDelete(chosen.Stored));
    }

    /// <summary>Keys further down belong to a program whose prefix begins with this one's.</summary>
    private bool IsOwn(StoredElement element) =>
        !element.Stored.Key.ToString()[prefix.Length..].Contains('/', StringComparison.Ordinal);

    /// <returns>False if the key has another value.</returns>
    private bool TryCreate(Bytes key, Bytes text)
    {
        TransactionResult result = store.Transact(new Transaction
        {
            When = [Condition.Missing(key)],
            Then = [Operation.Put(key, text)],
            Otherwise = [Operation.Get(key)],
        });
        return result.Succeeded || result.Results[0].KeyValues[0].Value == text;
    }

    /// <returns>False if somebody has replaced the value that was chosen.</returns>
    private bool TryDelete(KeyValue chosen)
    {
        TransactionResult result = store.Transact(new Transaction
        {
            When = [Condition.Unchanged(chosen.Key, chosen.ModRevision)],
            Then = [Operation.Delete(KeyRange.Single(chosen.Key))],
            Otherwise = [Operation.Get(chosen.Key)],
        });
        return result.Succeeded || result.Results[0].KeyValues.Count == 0;
    }

    /// <summary>Another instance may just have made or revoked a key.</summary>
    private IEnumerable<StoredElement> Read() =>
        LatestReads.Range(store, KeyRange.Prefix(prefix)).KeyValues
            .Where(static found => !LockQueue.IsCandidate(found))
            .Select(static found => new StoredElement(found, XElement.Parse(found.Value.ToString())));

    private sealed class StoredElement(KeyValue stored, XElement element) : IDeletableElement
    {
        public KeyValue Stored => stored;

        public XElement Element => element;

        public int? DeletionOrder { get; set; }
    }
}
