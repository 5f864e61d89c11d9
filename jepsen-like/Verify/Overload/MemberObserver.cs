using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Overload;

/// <summary>Monitors one member's health and memory from outside, as a supervisor does.</summary>
internal sealed class MemberObserver(Member member) : IDisposable
{
    /// <summary>This many failures in a row are a fault; kubeadm's etcd also survives fewer.</summary>
    private const int FailuresMax = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    // The timeout of Kubernetes' health checks for etcd.
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(15) };

    private int _failures;

    /// <summary>Peak anonymous memory, which excludes mapped files.</summary>
    public long AnonymousBytesMax { get; private set; }

    /// <summary>Describes the periods in which the member was unhealthy.</summary>
    public List<string> Faults { get; } = [];

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            AnonymousBytesMax = Math.Max(AnonymousBytesMax, ProcessSample.Take(member.Process.Id).AnonymousBytes);
            await CheckHealthAsync();
            await Task.Delay(PollInterval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task CheckHealthAsync()
    {
        try
        {
            using HttpResponseMessage response = await _http.GetAsync(new Uri($"http://{member.Plan.Client}/health"));
            response.EnsureSuccessStatusCode();
            _failures = 0;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            if (++_failures == FailuresMax)
            {
                Faults.Add($"{member.Plan.Name} is not healthy: {exception.Message}");
            }
        }
    }
}
