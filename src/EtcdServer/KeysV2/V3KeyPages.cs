using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Store;
using Keelson.Store.Host.Engine;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Reads v3 keys in ascending order as of one revision, a page at a time.</summary>
/// <param name="readsAll">Whether most keys are wanted, or only some here and there.</param>
/// <param name="permit">See <see cref="Store.Requests.AccessPermit"/>.</param>
internal sealed class V3KeyPages(StoreEngine engine, bool readsAll, long permit)
{
    private const int LargePage = 500;
    private const int PageBytesMax = 1 << 20;

    private readonly long _revision = engine.State.Revision.Value;
    private IReadOnlyList<StoredValue> _page = [];
    private byte[] _from = [];

    /// <summary>The first key at or after this one; null at the end.</summary>
    /// <exception cref="StoreException">Stopped, or the revision was compacted in the meantime.</exception>
    public StoredValue? Next(ReadOnlySpan<byte> from)
    {
        int index = from.SequenceCompareTo(_from) < 0 ? _page.Count : FindInPage(from);
        if (index == _page.Count)
        {
            Read(from);
            index = 0;
        }

        return index < _page.Count ? _page[index] : null;
    }

    /// <summary>The index of the first key at or after this one; the page's length when there is none.</summary>
    private int FindInPage(ReadOnlySpan<byte> from)
    {
        int low = 0;
        int high = _page.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_page[middle].Key.Span.SequenceCompareTo(from) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private void Read(ReadOnlySpan<byte> from)
    {
        var response = new ProtoBuffer();
        var request = new Store.Requests.RangeRequest
        {
            Key = from,
            // etcd's "until the last key".
            RangeEnd = "\0"u8,
            Revision = _revision,
            Limit = readsAll ? LargePage : 1,
            BytesMax = PageBytesMax,
            WithoutCount = true,
            Permit = permit,
        };
        StoreError error = engine.Range(request, response, out _);
        if (error != StoreError.None)
        {
            throw new StoreException(error, null);
        }

        _page = ReplyReader.ReadRange(response.Written.ToArray()).Values;
        _from = from.ToArray();
        response.Release();
    }
}
