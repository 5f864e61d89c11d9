using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Simulation.World;

namespace Keelson.Simulation.Users;

/// <summary>Writes as one user, and checks each response against the permissions at that time.</summary>
internal sealed class UserClient(SimulatedWorld world, UsersStage stage, int number)
{
    private const int DelayMicroseconds = 60_000;

    private readonly SeededRandom _random = world.RandomOf($"user client {number}");
    private readonly int _user = number % UsersStage.Names.Count;

    public int Permitted { get; private set; }

    public int Refused { get; private set; }

    public async Task RunAsync()
    {
        while (!stage.IsOver && stage.Violation is null)
        {
            await stage.Context.PauseAsync(1 + _random.Below(DelayMicroseconds));
            await WriteAsync();
        }
    }

    /// <summary>Returns whether the write was permitted; null if that is unknown.</summary>
    public async Task<bool?> WriteAsync()
    {
        byte[] request = new PutRequest { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        long sent = world.Count;
        RpcStatus? status = await stage.CallAsync(
            _random, member => member.PutAsync(UsersStage.Names[_user], request));
        bool? isPermitted = status?.IsOK == true ? true : status == EtcdErrors.PermissionDenied ? false : null;
        if (isPermitted is { } response)
        {
            Permitted += response ? 1 : 0;
            Refused += response ? 0 : 1;
            stage.Violation ??= stage.Rights.Check(_user, sent, world.Count, response);
        }

        return isPermitted;
    }
}
