using System.Runtime.CompilerServices;
using Keelson.ApiServer;
using Keelson.ApiServer.Authentication;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// The connection of a program to the API server, over a bad network: answers come late or never, watches break. The
/// program can be paused for a while, or die between any two requests.
/// </summary>
internal sealed class SimulatedProcess : IApiConnection
{
    private readonly DirectHandler _handler;
    private readonly HttpConnection _connection;
    private readonly NetworkFaults _faults;
    private readonly TimeProvider _time;
    private readonly ProcessTime _own;
    private readonly CancellationTokenSource _leaving = new();
    private readonly TaskCompletionSource _death = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SimulatedProcess(ApiServerCore server, string name, NetworkFaults faults, TimeProvider time)
    {
        _handler = new DirectHandler(server.Application, KnownUser.Of(name, ["system:masters"]));
        _connection = new HttpConnection(new HttpMessageInvoker(_handler), new Uri("https://simulated"), name);
        _faults = faults;
        _time = time;
        _own = new ProcessTime(time);
    }

    /// <summary>Completes when the process dies. Its tasks then wait for ever.</summary>
    public Task Death => _death.Task;

    /// <summary>The clock for everything that the process does.</summary>
    public TimeProvider Time => _own;

    /// <summary>Its timers and requests wait, as if the process got no processor.</summary>
    public void Pause(TimeSpan duration) => _own.Pause(duration);

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        if (request.Verb != ApiVerb.Get && _faults.PauseBeforeWrite() is { Ticks: > 0 } pause)
        {
            Pause(pause);
        }

        await TravelAsync(cancellation);
        // A request that has reached the server takes effect, even if nobody waits for the response any more.
        ApiDocument response = await _connection.SendAsync(request, CancellationToken.None);
        if (request.Verb != ApiVerb.Get && _faults.KillsAfterWrite())
        {
            _leaving.Cancel();
            _death.TrySetResult();
        }

        await TravelAsync(cancellation);
        return response;
    }

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        ObjectList<KubernetesObject> response = await _connection.ListAsync(request, CancellationToken.None);
        await TravelAsync(cancellation);
        return response;
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await TravelAsync(cancellation);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _leaving.Token);
        var lines = new WatchLines();
        Task watching = lines.EndAfterAsync(
            _handler.WatchAsync(
                RequestUri.Of(request, isWatch: true), AcceptHeader.Of(request.Kind), lines, ending.Token));
        try
        {
            while (await lines.ReadAsync(ending.Token) is { } line)
            {
                await TravelAsync(cancellation);
                if (_faults.HidesEvent())
                {
                    continue;
                }

                (string type, ApiDocument value) = ObjectJson.ReadEvent(request.Kind, line);
                yield return value is Status error
                    ? throw new ApiException(error)
                    : new WatchEvent<KubernetesObject>(
                        Enum.Parse<WatchEventType>(type, ignoreCase: true), (KubernetesObject)value);
            }
        }
        finally
        {
            ending.Cancel();
            await watching;
            await HangIfDeadAsync();
        }
    }

    /// <exception cref="HttpRequestException">The message was lost.</exception>
    private async Task TravelAsync(CancellationToken cancellation)
    {
        TimeSpan delay = _faults.Delay();
        await Task.Delay(_own.Left > delay ? _own.Left : delay, _time, cancellation);
        await HangIfDeadAsync();
        if (_faults.LosesMessage())
        {
            throw new HttpRequestException("the connection broke");
        }
    }

    /// <summary>Never completes if the process is dead.</summary>
    private Task HangIfDeadAsync() => Death.IsCompleted ? new TaskCompletionSource().Task : Task.CompletedTask;
}
