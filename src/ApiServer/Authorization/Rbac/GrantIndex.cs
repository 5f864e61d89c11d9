using System.Collections.Immutable;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>All bindings at one moment, by subject.</summary>
internal sealed class GrantIndex
{
    public static readonly GrantIndex Empty = new(
        ImmutableDictionary<(string Namespace, string Name), Grant>.Empty,
        ImmutableDictionary<(string Namespace, GrantSubject Subject), ImmutableList<Grant>>.Empty);

    private readonly ImmutableDictionary<(string Namespace, string Name), Grant> _grants;
    private readonly ImmutableDictionary<(string Namespace, GrantSubject Subject), ImmutableList<Grant>> _bySubject;

    private GrantIndex(
        ImmutableDictionary<(string Namespace, string Name), Grant> grants,
        ImmutableDictionary<(string Namespace, GrantSubject Subject), ImmutableList<Grant>> bySubject)
    {
        _grants = grants;
        _bySubject = bySubject;
    }

    public GrantIndex With(Grant grant)
    {
        GrantIndex others = Without(grant.Namespace, grant.Name);
        var bySubject = others._bySubject;
        foreach (GrantSubject subject in SubjectsOf(grant))
        {
            var key = (grant.Namespace, subject);
            ImmutableList<Grant> held = bySubject.GetValueOrDefault(key, []);
            // Sorted by name, so that the binding named as the reason does not depend on the order of writes.
            int position = held.FindIndex(other => string.CompareOrdinal(other.Name, grant.Name) > 0);
            bySubject = bySubject.SetItem(key, held.Insert(position < 0 ? held.Count : position, grant));
        }

        return new GrantIndex(others._grants.Add((grant.Namespace, grant.Name), grant), bySubject);
    }

    public GrantIndex Without(string ns, string name)
    {
        if (!_grants.TryGetValue((ns, name), out Grant? old))
        {
            return this;
        }

        var bySubject = _bySubject;
        foreach (GrantSubject subject in SubjectsOf(old))
        {
            var key = (ns, subject);
            ImmutableList<Grant> left = bySubject[key].Remove(old);
            bySubject = left.IsEmpty ? bySubject.Remove(key) : bySubject.SetItem(key, left);
        }

        return new GrantIndex(_grants.Remove((ns, name)), bySubject);
    }

    /// <summary>
    /// Cluster-wide bindings first, then those of the namespace. A binding that matches the user and a group is
    /// returned twice.
    /// </summary>
    /// <param name="ns">Empty for cluster-wide bindings only.</param>
    public IEnumerable<Grant> Find(UserInfo user, string ns)
    {
        for (int round = 0; round < (ns.Length == 0 ? 1 : 2); round++)
        {
            string where = round == 0 ? "" : ns;
            for (int index = -1; index < user.Groups.Count; index++)
            {
                var subject =
                    index < 0 ? new GrantSubject(false, user.Name) : new GrantSubject(true, user.Groups[index]);
                if (!_bySubject.TryGetValue((where, subject), out ImmutableList<Grant>? grants))
                {
                    continue;
                }

                foreach (Grant grant in grants)
                {
                    yield return grant;
                }
            }
        }
    }

    private static IEnumerable<GrantSubject> SubjectsOf(Grant grant) =>
        grant.Subjects.Select(subject => GrantSubject.Of(subject, grant.Namespace)).OfType<GrantSubject>().Distinct();
}
