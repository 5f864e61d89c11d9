using System.Collections.Concurrent;
using Keelson.NodeAgent.Clocks;

namespace Keelson.NodeAgent.Serving;

/// <summary>Remembers the API server's answers for a while, so that not every request needs one.</summary>
internal sealed class RecentAnswers<T>(SteadyClock clock)
{
    private const int CountMax = 1000;

    private readonly ConcurrentDictionary<string, (T Answer, DateTimeOffset End)> _known = new(StringComparer.Ordinal);

    public async Task<T> GetAsync(string question, Func<Task<T>> ask, Func<T, TimeSpan> lifeOf)
    {
        if (_known.TryGetValue(question, out (T Answer, DateTimeOffset End) known) && clock.Now < known.End)
        {
            return known.Answer;
        }

        T answer = await ask();
        if (_known.Count >= CountMax)
        {
            _known.Clear();
        }

        _known[question] = (answer, clock.Now + lifeOf(answer));
        return answer;
    }
}
