namespace Keelson.Simulation.Users;

/// <summary>
/// What users may do, according to the changes acknowledged to the administrator. While a change is in progress, both
/// the old and the new answer are correct.
/// </summary>
internal sealed class PermissionModel(int users)
{
    private readonly List<(long From, Facts Old, Facts New)> _times = [(0, new Facts(users), new Facts(users))];

    /// <summary>As of the last change.</summary>
    public Facts Now => _times[^1].New;

    public void Begin(long moment, Facts next) => _times.Add((moment, Now, next));

    public void End(long moment) => _times.Add((moment, Now, Now));

    /// <summary>Describes a wrong answer to a write; null if it is right.</summary>
    /// <param name="sent">When the write was sent, by the same clock as the changes.</param>
    /// <param name="answered">When the response came.</param>
    /// <param name="isPermitted">Whether the write was permitted.</param>
    public string? Check(int user, long sent, long answered, bool isPermitted)
    {
        for (int index = 0; index < _times.Count; index++)
        {
            (long from, Facts old, Facts next) = _times[index];
            bool isOver = index + 1 < _times.Count && _times[index + 1].From < sent;
            bool isRight = old.MayWrite(user) == isPermitted || next.MayWrite(user) == isPermitted;
            if (isRight && from <= answered && !isOver)
            {
                return null;
            }
        }

        return isPermitted
            ? $"a write of user {user}, sent at {sent}, was acknowledged at {answered} although no right was left"
            : $"a write of user {user}, sent at {sent}, was refused at {answered} although it was always permitted";
    }

    /// <summary>Whether authentication is enabled, whether the role may write, and which users have it.</summary>
    internal sealed record Facts(bool IsEnabled, bool RoleMayWrite, IReadOnlyList<bool> HasRole)
    {
        public Facts(int users)
            : this(false, false, new bool[users])
        {
        }

        public bool MayWrite(int user) => !IsEnabled || (RoleMayWrite && HasRole[user]);

        public Facts With(int user, bool hasRole) =>
            this with { HasRole = [.. HasRole.Select((each, index) => index == user ? hasRole : each)] };
    }
}
