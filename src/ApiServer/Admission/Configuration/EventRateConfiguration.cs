namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The settings of EventRateLimit.</summary>
internal sealed class EventRateConfiguration
{
    public List<LimitEntry> Limits { get; set; } = [];

    internal sealed class LimitEntry
    {
        /// <summary>What has a rate of its own: Server, Namespace, User or SourceAndObject.</summary>
        public string Type { get; set; } = "";

        public int Qps { get; set; }

        public int Burst { get; set; }

        /// <summary>How many rates are tracked, or zero for the default.</summary>
        public int CacheSize { get; set; }
    }
}
