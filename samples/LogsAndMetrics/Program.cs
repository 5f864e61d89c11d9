// Observing a store: its logs, and the metrics that a listener collects from its meter.
using System.Diagnostics.Metrics;
using Keelson.Store;

using var listener = new MeterListener();
listener.InstrumentPublished = (instrument, _) =>
{
    if (instrument.Meter.Name == "Keelson.Store")
    {
        listener.EnableMeasurementEvents(instrument);
    }
};
listener.SetMeasurementEventCallback<long>(
    (instrument, value, _, _) => Console.WriteLine($"{instrument.Name}: {value}"));
listener.Start();

using var loggers = LoggerFactory.Create(logging => logging.AddSimpleConsole(console => console.SingleLine = true));
var options = new StoreOptions { LoggerFactory = loggers };
await using var store = KeyValueStore.Open(args.Length > 0 ? args[0] : "./my-store", options);
await store.PutAsync("greeting", "hello");
listener.RecordObservableInstruments();
