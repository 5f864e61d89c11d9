using Keelson.Store;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>Messages that are written together, and what has become of each.</summary>
internal sealed class WaitingBatch
{
    private readonly Dictionary<int, StoreException> _refusals = [];

    /// <summary>A message is null if it only stands for the instance's key.</summary>
    public List<(BackplaneMessage? Message, byte[] Bytes)> Items { get; } = [];

    public long Bytes { get; private set; }

    public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The messages before this index are written, or were refused.</summary>
    public int WrittenCount { get; set; }

    public IEnumerable<Turn> Turns => Items.Select(static item => item.Message).OfType<Turn>();

    /// <summary>Whether it has anything for other instances.</summary>
    public bool NeedsWrite =>
        Items.Where((item, index) => item.Message is not Turn && !_refusals.ContainsKey(index)).Any();

    /// <summary>
    /// The indexes of the program's own calls. A full store refuses only those: the other messages are few, and let
    /// clients connect and earlier calls end.
    /// </summary>
    public int[] FindCalls() =>
        [.. Enumerable.Range(0, Items.Count).Where(index => Items[index].Message is Send or Regroup or Invoke)];

    /// <returns>Completes when the batch is finished, and fails if the store does not have this message.</returns>
    public Task Add(BackplaneMessage? message, byte[] bytes)
    {
        Items.Add((message, bytes));
        Bytes += bytes.Length;
        // A turn is taken whatever becomes of its batch.
        return message is Turn ? Task.CompletedTask : WaitForAsync(Items.Count - 1);
    }

    /// <summary>Fails one message, and leaves it out of the batch.</summary>
    public void Refuse(int index, StoreException refusal)
    {
        _refusals[index] = refusal;
        Items[index] = (Items[index].Message, []);
    }

    private async Task WaitForAsync(int index)
    {
        try
        {
            await Written.Task;
        }
        catch (Exception) when (index < WrittenCount || _refusals.ContainsKey(index))
        {
            // Only a later step has failed, and a repetition would deliver this message twice.
        }

        if (_refusals.GetValueOrDefault(index) is { } refusal)
        {
            throw refusal;
        }
    }
}
