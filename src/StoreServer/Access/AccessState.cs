using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Keelson.Etcd;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Access;

/// <summary>The users and roles as of one published state. Immutable; each change makes a new one.</summary>
internal sealed class AccessState
{
    /// <summary>The role that may do everything, and the user who must have it.</summary>
    public const string Root = "root";

    /// <summary>etcd counts from 1 (etcd 3.5, auth/store.go: NewAuthStore).</summary>
    private const long FirstRevision = 1;

    private readonly Dictionary<string, User> _users = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Role> _roles = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, KeyPermissions> _permissions = new(StringComparer.Ordinal);

    /// <param name="permit">See <see cref="Permit"/>.</param>
    /// <param name="settings">The settings of <see cref="AuthSettings"/>, in order of their names.</param>
    public AccessState(long permit, IEnumerable<(byte[] Name, byte[] Value)> settings)
    {
        Permit = permit;
        (byte[] Name, byte[] Value)[] all = [.. settings];
        Pieces =
        [
            .. all.Select(static each => each.Name).Where(static name => name.AsSpan().StartsWith(AuthRecords.Pieces)),
        ];
        foreach ((byte[] name, byte[] value) in AuthRecords.Join(all))
        {
            Add(name, value);
        }
    }

    /// <summary>
    /// The permit for reads that are authorized by this state: see <see cref="Store.Requests.AccessPermit"/>.
    /// </summary>
    public long Permit { get; }

    public bool IsEnabled { get; private set; }

    public long Revision { get; private set; } = FirstRevision;

    /// <summary>The setting that has the revision; null before the first change.</summary>
    public byte[]? StoredRevision { get; private set; }

    /// <summary>What tokens are signed with; empty if there is none yet.</summary>
    public byte[] Secret { get; private set; } = [];

    /// <summary>The settings with pieces of large users and roles.</summary>
    public IReadOnlyList<byte[]> Pieces { get; }

    /// <summary>In order of their names, as all lists are.</summary>
    public IReadOnlyCollection<User> Users => _users.Values;

    public IReadOnlyCollection<Role> Roles => _roles.Values;

    public User? FindUser(string name) => _users.GetValueOrDefault(name);

    public Role? FindRole(string name) => _roles.GetValueOrDefault(name);

    /// <summary>Computed once for each user.</summary>
    public KeyPermissions PermissionsOf(string user) => _permissions.GetOrAdd(
        user, name => KeyPermissions.Of((FindUser(name)?.Roles ?? []).Select(FindRole).OfType<Role>()));

    private void Add(ReadOnlySpan<byte> name, byte[] value)
    {
        if (name.StartsWith(AuthSettings.Users))
        {
            _users[Encoding.UTF8.GetString(name[AuthSettings.Users.Length..])] = User.Parser.ParseFrom(value);
        }
        else if (name.StartsWith(AuthSettings.Roles))
        {
            _roles[Encoding.UTF8.GetString(name[AuthSettings.Roles.Length..])] = Role.Parser.ParseFrom(value);
        }
        else if (name.SequenceEqual(AuthSettings.Revision))
        {
            StoredRevision = value;
            Revision = BinaryPrimitives.ReadInt64BigEndian(value);
        }
        else if (name.SequenceEqual(AuthSettings.Secret))
        {
            Secret = value;
        }
        else
        {
            IsEnabled |= name.SequenceEqual(AuthSettings.Enabled);
        }
    }
}
