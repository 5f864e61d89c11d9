// Only CrashTests run side by side. The threads of a store mostly wait for each other, so more fit than processors.
[assembly: LevelOfParallelism(4)]
