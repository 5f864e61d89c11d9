using System.Collections.Concurrent;

namespace Keelson.Hosting;

/// <summary>Disposes what was started, last first, as nested <c>using</c> statements would.</summary>
internal sealed class DisposalStack : IAsyncDisposable
{
    private readonly ConcurrentStack<object?> _items = new();

    public T Push<T>(T item)
    {
        _items.Push(item);
        return item;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_items.TryPop(out object? item))
        {
            return;
        }

        // The rest is disposed even if this item throws.
        await using DisposalStack rest = this;
        if (item is IAsyncDisposable asynchronous)
        {
            await asynchronous.DisposeAsync();
        }
        else
        {
            (item as IDisposable)?.Dispose();
        }
    }
}
