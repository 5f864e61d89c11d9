using System.Diagnostics.Metrics;
using System.Text;

namespace Keelson.Rpc.Metrics;

/// <summary>
/// Keeps the values of one meter's instruments and writes them as Prometheus text (exposition format 0.0.4). Several
/// instruments of one name, each with its own labels, make one family.
/// </summary>
public sealed class PrometheusExporter : IDisposable
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, List<MetricSeries>> _families = new(StringComparer.Ordinal);
    private readonly MeterListener _listener = new();
    private readonly Meter _meter;

    /// <summary>
    /// Instruments that the meter makes later are exported too. So are those of meters that have this one as their
    /// scope, until such a meter is disposed.
    /// </summary>
    public PrometheusExporter(Meter meter)
    {
        _meter = meter;
        _listener.InstrumentPublished = Publish;
        _listener.MeasurementsCompleted = Withdraw;
        _listener.SetMeasurementEventCallback<long>(
            static (_, value, labels, series) => ((MetricSeries)series!).Add(value, labels));
        _listener.SetMeasurementEventCallback<double>(
            static (_, value, _, series) => ((MetricSeries)series!).Record(value));
        _listener.Start();
    }

    /// <summary>The text of one scrape.</summary>
    public string Render()
    {
        var text = new StringBuilder(32 * 1024);
        lock (_lock)
        {
            foreach (MetricSeries series in _families.Values.SelectMany(static family => family))
            {
                series.Expect();
            }

            _listener.RecordObservableInstruments();
            foreach ((string name, List<MetricSeries> series) in _families)
            {
                text.Append("# HELP ").Append(name).Append(' ').Append(series[0].Help).Append('\n');
                text.Append("# TYPE ").Append(name).Append(' ').Append(series[0].Kind).Append('\n');
                foreach (MetricSeries candidate in series)
                {
                    candidate.Write(text);
                }
            }
        }

        return text.ToString();
    }

    public void Dispose() => _listener.Dispose();

    private void Publish(Instrument instrument, MeterListener listener)
    {
        if (instrument.Meter != _meter && instrument.Meter.Scope != _meter)
        {
            return;
        }

        var series = new MetricSeries(instrument);
        lock (_lock)
        {
            if (!_families.TryGetValue(series.Name, out List<MetricSeries>? family))
            {
                _families[series.Name] = family = [];
            }

            family.Add(series);
        }

        listener.EnableMeasurementEvents(instrument, series);
    }

    private void Withdraw(Instrument instrument, object? series)
    {
        if (instrument.Meter == _meter)
        {
            return;
        }

        lock (_lock)
        {
            if (_families.TryGetValue(instrument.Name, out List<MetricSeries>? family)
                && family.Remove((MetricSeries)series!) && family.Count == 0)
            {
                _families.Remove(instrument.Name);
            }
        }
    }
}
