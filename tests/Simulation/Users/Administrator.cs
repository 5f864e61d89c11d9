using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;

namespace Keelson.Simulation.Users;

/// <summary>
/// Makes one change at a time through whichever member responds, and retries each until it is confirmed.
/// </summary>
internal sealed class Administrator(SimulatedWorld world, UsersStage stage)
{
    private const string Role = "writers";
    private const long DelayMicroseconds = 400_000;

    private readonly SeededRandom _random = world.RandomOf("administrator");
    private int _attempt;

    public async Task PrepareAsync()
    {
        await RepeatAsync(static state => RoleChanges.Add(state, new AuthRoleAddRequest { Name = Role }));
        foreach (string name in (string[])["root", .. UsersStage.Names])
        {
            var user = new AuthUserAddRequest { Name = name };
            await RepeatAsync(state => UserChanges.Add(state, user, ByteString.Empty));
        }

        await RepeatAsync(static state => UserChanges.GrantRole(
            state, new AuthUserGrantRoleRequest { User = "root", Role = "root" }));
    }

    public async Task RunAsync()
    {
        while (!stage.IsOver)
        {
            await ChangeAsync(Draw());
            await stage.Context.PauseAsync(1 + _random.Below((int)DelayMicroseconds));
        }
    }

    /// <summary>Makes the one change that leads to the wanted permissions.</summary>
    public async Task ChangeAsync(PermissionModel.Facts wanted)
    {
        PermissionModel.Facts now = stage.Rights.Now;
        stage.Rights.Begin(world.Count, wanted);
        if (wanted.IsEnabled != now.IsEnabled)
        {
            await RepeatAsync(wanted.IsEnabled
                ? static state => RoleChanges.Enable(state, [1])
                : RoleChanges.Disable);
        }
        else if (wanted.RoleMayWrite != now.RoleMayWrite)
        {
            await RepeatAsync(wanted.RoleMayWrite ? GrantPermission : RevokePermission);
        }
        else
        {
            int user = Enumerable.Range(0, now.HasRole.Count).First(
                index => wanted.HasRole[index] != now.HasRole[index]);
            string name = UsersStage.Names[user];
            await RepeatAsync(wanted.HasRole[user]
                ? state => UserChanges.GrantRole(state, new AuthUserGrantRoleRequest { User = name, Role = Role })
                : state => UserChanges.RevokeRole(state, new AuthUserRevokeRoleRequest { Name = name, Role = Role }));
        }

        stage.Rights.End(world.Count);
    }

    private PermissionModel.Facts Draw()
    {
        PermissionModel.Facts now = stage.Rights.Now;
        int user = _random.Below(UsersStage.Names.Count);
        return _random.Below(6) switch
        {
            0 => now with { IsEnabled = !now.IsEnabled },
            1 or 2 => now with { RoleMayWrite = !now.RoleMayWrite },
            _ => now.With(user, !now.HasRole[user]),
        };
    }

    private static RpcResult<AccessChange> GrantPermission(AccessState state) => RoleChanges.GrantPermission(
        state, new AuthRoleGrantPermissionRequest
        {
            Name = Role,
            Perm = new Permission
            {
                PermType = Permission.Types.Type.Write,
                Key = ByteString.CopyFromUtf8("a"),
                RangeEnd = ByteString.CopyFromUtf8("b"),
            },
        });

    private static RpcResult<AccessChange> RevokePermission(AccessState state) => RoleChanges.RevokePermission(
        state, new AuthRoleRevokePermissionRequest
        {
            Role = Role,
            Key = ByteString.CopyFromUtf8("a"),
            RangeEnd = ByteString.CopyFromUtf8("b"),
        });

    /// <summary>Retries until the change is made, by this attempt or by an earlier one that got no response.</summary>
    private async Task RepeatAsync(Func<AccessState, RpcResult<AccessChange>> compute)
    {
        while (await stage.CallAsync(_random, member => TryAsync(member, compute, ++_attempt)) is not { IsOK: true })
        {
            await stage.Context.PauseAsync(1 + _random.Below(100_000));
        }
    }

    /// <summary>
    /// Changes users as the server does: the change is computed from one state, and applies only to that state.
    /// </summary>
    private async Task<RpcStatus> TryAsync(
        MemberAccess member, Func<AccessState, RpcResult<AccessChange>> compute, int attempt)
    {
        StoreError late = await member.Replica.ReadAsync();
        if (late != StoreError.None || attempt != _attempt)
        {
            // An abandoned attempt must not apply its outdated change later.
            return EtcdErrors.RequestCanceled;
        }

        AccessState state = member.Read();
        RpcResult<AccessChange> change = compute(state);
        // An error means that the change has already been made.
        return !change.IsOK || change.Value.IsEmpty
            ? RpcStatus.OK
            : await member.ProposeAsync(RequestKind.Conditional, change.Value.Encode(state));
    }
}
