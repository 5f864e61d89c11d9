using System.Diagnostics.Metrics;
using Keelson.Base.Seams;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Scheduler.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Scheduler;

/// <summary>Where the scheduler works, and for which pods.</summary>
internal sealed record SchedulerOptions
{
    /// <summary>For the user system:kube-scheduler.</summary>
    public required ApiClient Client { get; init; }

    /// <summary>May be shared with others in the process. Their owner stops them.</summary>
    public required SharedInformers Informers { get; init; }

    /// <summary>Chooses among nodes that are equally good.</summary>
    public required IRandom Random { get; init; }

    /// <summary>The pods that name this scheduler are placed; others are left to other schedulers.</summary>
    public string Name { get; init; } = SchedulerProfile.DefaultName;

    /// <summary>How many decisions are written concurrently.</summary>
    public int WritesMax { get; init; } = 100;

    /// <summary>Gets kube-scheduler's metrics; null for none.</summary>
    public Meter? Meter { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The configuration's profiles replace <see cref="Name"/>; null for the defaults.</summary>
    internal SchedulerConfiguration? Configuration { get; init; }

    internal SchedulerConfiguration Settings => Configuration ?? SchedulerConfiguration.Named(Name);
}
