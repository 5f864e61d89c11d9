using System.Globalization;
using static Keelson.SignalR.BackplaneMessage;

namespace Keelson.SignalR;

/// <summary>
/// Calls that concern only one of this instance's connections. Their content stays in memory, and each waits for its
/// turn among the messages that go through the store.
/// </summary>
internal sealed class LocalTurns
{
    private readonly Dictionary<string, Action> _waiting = [];
    private long _count;

    /// <summary>Held during a turn, and while a batch is passed on, so that no turn falls inside a message.</summary>
    public Lock Gate { get; } = new();

    /// <param name="step">It neither blocks nor throws.</param>
    public Turn Add(Action step)
    {
        lock (Gate)
        {
            string id = (++_count).ToString(CultureInfo.InvariantCulture);
            _waiting.Add(id, step);
            return new Turn(id);
        }
    }

    public void Forget(Turn turn)
    {
        lock (Gate)
        {
            _waiting.Remove(turn.Id);
        }
    }

    /// <summary>Does nothing if the turn has been taken.</summary>
    public void Take(Turn turn)
    {
        lock (Gate)
        {
            if (_waiting.Remove(turn.Id, out Action? step))
            {
                step();
            }
        }
    }
}
