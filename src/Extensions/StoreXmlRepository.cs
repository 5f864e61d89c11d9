using System.Xml.Linq;
using Keelson.Store;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Keelson.Extensions;

/// <summary>XML elements of data protection, one per key.</summary>
internal sealed class StoreXmlRepository(IKeelsonStore store, string prefix) : IDeletableXmlRepository
{
    public IReadOnlyCollection<XElement> GetAllElements() => [.. Read().Select(static found => found.Element)];

    public void StoreElement(XElement element, string friendlyName)
    {
        // The friendly name is optional. Elements without one must not replace each other.
        string name = string.IsNullOrEmpty(friendlyName) ? $"{Guid.NewGuid()}" : friendlyName;
        string text = element.ToString(SaveOptions.DisableFormatting);
        store.Put(prefix + name, text);
    }

    public bool DeleteElements(Action<IReadOnlyCollection<IDeletableElement>> chooseElements)
    {
        StoredElement[] found = [.. Read()];
        chooseElements(found);
        foreach (StoredElement chosen in found.Where(static each => each.DeletionOrder is not null)
            .OrderBy(static each => each.DeletionOrder))
        {
            store.Delete(KeyRange.Single(chosen.Key));
        }

        return true;
    }

    private IEnumerable<StoredElement> Read() =>
        store.Range(KeyRange.Prefix(prefix)).KeyValues
            .Select(static found => new StoredElement(found.Key, XElement.Parse(found.Value.ToString())));

    private sealed class StoredElement(Bytes key, XElement element) : IDeletableElement
    {
        public Bytes Key => key;

        public XElement Element => element;

        public int? DeletionOrder { get; set; }
    }
}
